# An image with ordeal and raftd. It has not been tried with a container engine.
#
#   podman build --tag ordeal .
#   podman run --rm --volume "$PWD:/work" ordeal run quickstart
#
# Add --privileged for namespaces, which isolate the nodes and which deterministic mode needs.

FROM debian:12 AS build
COPY . /src
WORKDIR /src
RUN bash -ec 'source tools/prepare.sh; \
      build_product "${install_packages[@]}" dpkg-dev file git; \
      cpack --config build/release/CPackConfig.cmake -B /package'

FROM debian:12-slim
COPY --from=build /package/*.deb /tmp/
RUN apt-get update && apt-get install --yes --no-install-recommends /tmp/*.deb skopeo umoci python3 \
      python3-h2 python3-protobuf protobuf-compiler libzydis4.0 && \
    rm -r /tmp/*.deb /var/lib/apt/lists/*
WORKDIR /work
ENTRYPOINT ["ordeal"]
