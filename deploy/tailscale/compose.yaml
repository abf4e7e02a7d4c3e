# A Starling node that shares the network namespace of a Tailscale container. README.md explains the variables.
services:
  tailscale:
    image: tailscale/tailscale:stable
    hostname: ${NODE:?the name of this machine in the tailnet}
    environment:
      TS_AUTHKEY: ${TS_AUTHKEY:?a key that may have tag:starling}
      TS_EXTRA_ARGS: --advertise-tags=tag:starling
      TS_STATE_DIR: /var/lib/tailscale
      TS_SOCKET: /var/run/tailscale/tailscaled.sock
      TS_USERSPACE: "false"
      TS_ACCEPT_DNS: "true"
    devices:
      - /dev/net/tun:/dev/net/tun
    cap_add:
      - NET_ADMIN
    volumes:
      - tailscale-state:/var/lib/tailscale
      - tailscale-socket:/var/run/tailscale
    restart: unless-stopped

  starling:
    build:
      context: ../..
      dockerfile: deploy/Dockerfile
    image: starling
    network_mode: service:tailscale
    depends_on:
      - tailscale
    environment:
      STARLING_NAME: starling@${NODE}.${TAILNET:?the MagicDNS suffix, such as tail0123.ts.net}
      STARLING_LISTEN: 0.0.0.0
      STARLING_DIST_PORT: "9100"
      STARLING_COOKIE: ${STARLING_COOKIE:?the same on all nodes}
      STARLING_STRATEGY: tailscale
      STARLING_TAG_FILTER: tag:starling
      STARLING_USE_DNS_NAMES: "true"
      STARLING_HTTP: 127.0.0.1:4040
    volumes:
      - tailscale-socket:/var/run/tailscale:ro
    # Longer than the 25 s in which a node hands over.
    stop_grace_period: 35s
    restart: unless-stopped

volumes:
  tailscale-state:
  tailscale-socket:
