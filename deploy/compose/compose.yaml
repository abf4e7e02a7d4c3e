# Three nodes on one machine. README.md shows how to start them.
x-node: &node
  build:
    context: ../..
    dockerfile: deploy/Dockerfile
  restart: unless-stopped
  # Longer than the 25 s in which a node hands over.
  stop_grace_period: 35s

x-environment: &environment
  STARLING_COOKIE: ${STARLING_COOKIE:?the secret of the swarm}
  STARLING_STRATEGY: epmd
  STARLING_HOSTS: starling@node1,starling@node2,starling@node3
  STARLING_SWARM: compose
  STARLING_VOTERS: "3"
  STARLING_DATA_DIR: /var/lib/starling/data
  STARLING_HTTP: 0.0.0.0:4040
  STARLING_HTTP_TOKEN: ${STARLING_HTTP_TOKEN:?the secret of the HTTP API}

services:
  node1:
    <<: *node
    hostname: node1
    environment:
      <<: *environment
      STARLING_NAME: starling@node1
    ports:
      - "127.0.0.1:4040:4040"
    volumes:
      - data1:/var/lib/starling

  node2:
    <<: *node
    hostname: node2
    environment:
      <<: *environment
      STARLING_NAME: starling@node2
    volumes:
      - data2:/var/lib/starling

  node3:
    <<: *node
    hostname: node3
    environment:
      <<: *environment
      STARLING_NAME: starling@node3
    volumes:
      - data3:/var/lib/starling

volumes:
  data1:
  data2:
  data3:
