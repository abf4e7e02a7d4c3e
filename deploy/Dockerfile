# Builds an image of Starling from this clone: docker build -f deploy/Dockerfile -t starling .
FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
# Git reads the commit only if these folders exist.
RUN mkdir -p .git/objects .git/refs && scripts/package.sh --archive && mkdir /opt/starling && \
    tar -xzf target/packages/starling-*.tar.gz -C /opt/starling --strip-components 1

FROM debian:bookworm-slim
RUN useradd --uid 10001 --home-dir /var/lib/starling --create-home starling
COPY --from=build /opt/starling /opt/starling
COPY --chmod=755 deploy/healthcheck.sh /usr/local/bin/starling-healthcheck
# The class archive halves the start time. Nodes start without it, too.
RUN ln -s /opt/starling/bin/starling /usr/local/bin/ && cd /opt/starling/app && \
    { ./class-archive.sh /opt/starling/runtime/bin/java "$PWD/starling-app.jar" "$PWD/starling.jsa" || { rm -f starling.jsa; touch starling.jsa; }; }
USER 10001
WORKDIR /var/lib/starling
HEALTHCHECK --start-period=30s --timeout=5s CMD ["starling-healthcheck"]
CMD ["starling", "node"]
