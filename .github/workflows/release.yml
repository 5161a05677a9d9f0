# For a tag such as v0.2.0: runs the full test suite, builds the archive and the Debian package, and drafts a release.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/suite.yml
    with: {command: .ci/run full}
  build:
    runs-on: ubuntu-24.04
    container: debian:12  # programs built on a newer system need a newer glibc
    steps:
      - run: apt-get update && apt-get install --yes git ca-certificates
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$PWD"
      - name: Compare the tag with the version
        run: grep -F "project(ordeal VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
      - uses: mamba-org/setup-micromamba@v3  # for a C++ runtime that works with glibc 2.34
        with: {init-shell: none}
      - run: ./package.sh
      - run: tar -xOf build/dist/*.tar.gz --wildcards --no-wildcards-match-slash '*/README' | grep -F 'needs glibc 2.34 '
      - uses: actions/upload-artifact@v6
        with: {name: packages, path: build/dist}
  release:
    needs: [test, build]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with: {name: packages, path: dist}
      - name: Try the archive
        run: |
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
          tar -xf dist/*.tar.gz --strip-components=1
          bin/ordeal run quickstart
          bin/ordeal run quickstart --deterministic --time-limit 5
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          awk '/^## / { section++; next } section == 1' share/doc/ordeal/CHANGELOG.md >notes.md
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes-file notes.md dist/*
