# Runs one of the repository's commands in a new Debian container, for the other workflows.
name: suite
on:
  workflow_call:
    inputs:
      command: {type: string, required: true}
      image: {type: string, default: "debian:12"}
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      image: ${{ inputs.image }}
      options: --privileged --init  # for the sandbox, and to reap the processes that tests orphan
    env:
      CCACHE_DIR: /var/cache/ccache
      CCACHE_MAXSIZE: 1G
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v5
        with: {fetch-depth: 0}  # clang-tidy compares with an earlier commit
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/cache@v5
        with:
          path: /var/cache/ccache
          key: ${{ inputs.image }}:${{ inputs.command }}:${{ github.sha }}
          restore-keys: "${{ inputs.image }}:${{ inputs.command }}:"
      - name: Install the toolchains of the examples
        if: endsWith(inputs.command, ' full')
        uses: mamba-org/setup-micromamba@v3
        with: {environment-name: examples, create-args: rust, micromamba-root-path: /opt/micromamba, init-shell: none}
      - run: PATH=$PATH:/opt/micromamba/envs/examples/bin sh -c "$COMMAND"
        env:
          COMMAND: ${{ inputs.command }}
