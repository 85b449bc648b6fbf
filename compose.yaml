# Four organizations on one machine, for trials: docker compose up --build --wait
# Each creates its keys in its own volume. They exchange only public files, through the volume `founders`.
name: etalon

x-replica: &replica
  build: .
  entrypoint: [sh, /opt/etalon/deploy/found-and-start.sh]
  environment:
    FOUNDERS: nmi notified maker utility
    ETALON_GENESIS: /var/lib/etalon/genesis.json
    ETALON_URL: http://nmi:8001 http://notified:8001 http://maker:8001 http://utility:8001
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 1g
  ulimits:
    nofile: 65536
  restart: unless-stopped
  stop_grace_period: 1m
  healthcheck:
    test: [CMD, node, /opt/etalon/deploy/healthcheck.mjs, /var/lib/etalon/config.json, ready]
    interval: 5s
    timeout: 10s
    start_period: 2m

# command: id of the organization, number of its replica, roles, full name
services:
  nmi:
    <<: *replica
    command: [nmi, "0", "nmi,enroller", National Metrology Institute]
    ports: ["127.0.0.1:8001:8001"]
    volumes: ["nmi:/var/lib/etalon", "founders:/var/lib/etalon-founders"]
  notified:
    <<: *replica
    command: [notified, "1", "notified-body,laboratory", Notified Body]
    ports: ["127.0.0.1:8002:8001"]
    volumes: ["notified:/var/lib/etalon", "founders:/var/lib/etalon-founders"]
  maker:
    <<: *replica
    command: [maker, "2", manufacturer, Meter Manufacturer]
    ports: ["127.0.0.1:8003:8001"]
    volumes: ["maker:/var/lib/etalon", "founders:/var/lib/etalon-founders"]
  utility:
    <<: *replica
    command: [utility, "3", "utility,owner,surveillance,enroller", Utility and Market Surveillance]
    ports: ["127.0.0.1:8004:8001"]
    volumes: ["utility:/var/lib/etalon", "founders:/var/lib/etalon-founders"]

volumes:
  nmi:
  notified:
  maker:
  utility:
  founders:
