#!/bin/sh
# Runs one shard of a nightly campaign. Save it as /shared/shard.sh, on a volume that all shards mount.
# It sets --jobs, because the automatic value ignores a container's memory limit.
#
# When the shards have ended, and before noon UTC, merge them:
#
#   ordeal campaign merge /shared/shard-* --store /shared/merged --seed "$(date -u -d '12 hours ago' +%Y%m%d)" \
#     --notify 'mail -s ordeal team@example.org'
#
# $1 is the shard's index, from 0. The seed changes at noon UTC.
ordeal campaign /shared/nightly.yaml --seed "$(date -u -d '12 hours ago' +%Y%m%d)" --shard "$(($1 + 1))/16" --resume \
  --jobs 8 --store "/shared/shard-$1" --scratch /tmp
[ $? -ne 137 ]  # restart only a shard that was killed
