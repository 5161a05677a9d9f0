# The checks that take too long for every push.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        # The build with ThreadSanitizer has no simulator, so it must be allowed to skip those tests.
        command: [.ci/run full, .ci/run asan, ./test.sh tsan, ./test.sh tidy]
    uses: ./.github/workflows/suite.yml
    with:
      command: ${{ matrix.command }}
  newest-libraries:
    uses: ./.github/workflows/suite.yml
    with: {command: ./quickstart.sh, image: "debian:sid"}
