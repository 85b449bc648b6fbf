# Four organizations on one machine, for trials: docker compose up --build --wait
# Each creates its keys in its own volume. They exchange only public files, through the volume `founders`.
# With `--profile gateways`, the utility also runs two gateways that share an archive in PostgreSQL.
name: etalon

x-container: &container
  build: .
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 1g
  ulimits:
    nofile: 65536

x-replica: &replica
  <<: *container
  entrypoint: [sh, /opt/etalon/deploy/found-and-start.sh]
  environment:
    FOUNDERS: nmi notified maker utility
    ETALON_GENESIS: /var/lib/etalon/genesis.json
    ETALON_URL: &urls http://nmi:8001 http://notified:8001 http://maker:8001 http://utility:8001
  restart: unless-stopped
  stop_grace_period: 1m
  healthcheck:
    test: [CMD, node, /opt/etalon/deploy/healthcheck.mjs, /var/lib/etalon/config.json, ready]
    interval: 5s
    timeout: 10s
    start_period: 2m

x-gateway: &gateway
  <<: *container
  profiles: [gateways]
  depends_on:
    gateway-files: { condition: service_completed_successfully }
    postgres: { condition: service_started }
  entrypoint: [sh, -c, 'PGPASSWORD=$$(cat database.token) exec etalon "$$@"', etalon]
  command:
    - gateway
    # The database has no certificate, and only this project's containers can reach it.
    - --data=postgres://etalon@postgres/etalon?sslmode=disable
    - --key=member.key.json
    - --host=0.0.0.0
    - --operator-token-file=operator.token
    - --sender-token-file=sender.token
    - --reader-token-file=reader.token
  environment:
    ETALON_GENESIS: /var/lib/etalon/genesis.json
    ETALON_URL: *urls
    # A closing needs room on disk for its records.
    TMPDIR: /var/tmp
    # The image has one arena, for which worker threads would wait.
    MALLOC_ARENA_MAX: "8"
  volumes: ["gateway:/var/lib/etalon:ro", /var/tmp]
  restart: unless-stopped
  # Any answer counts, because a gateway that reports a problem may still accept records.
  healthcheck:
    test: [CMD, node, -e, "fetch('http://127.0.0.1:8100/v1/health').then(() => process.exit(0))"]
    interval: 5s
    timeout: 10s
    start_period: 2m

# command of a replica: id of the organization, number of its replica, roles, full name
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

  gateway-1:
    <<: *gateway
    ports: ["127.0.0.1:8100:8100"]
  gateway-2:
    <<: *gateway
    ports: ["127.0.0.1:8101:8100"]
  # Fills the volume of the gateways, so that they need not see the keys of the replica or of its admin.
  gateway-files:
    <<: *container
    profiles: [gateways]
    depends_on:
      utility: { condition: service_healthy }
    entrypoint:
      - sh
      - -euc
      - |
        [ -s genesis.json ] || cp ../utility/genesis.json .
        [ -e member.key.json ] || etalon keys member --organization utility --name gateway --out member.key.json --public member.json
        etalon org did utility:gateway --key member.key.json > /dev/null 2>&1 ||
          etalon org enroll gateway --public member.json --kind client --allow gateway --key ../utility/admin.key.json
        for name in operator sender reader database; do [ -e $$name.token ] || etalon keys token --out $$name.token; done
    environment:
      ETALON_GENESIS: /var/lib/etalon/genesis.json
      ETALON_URL: *urls
    volumes: ["gateway:/var/lib/etalon", "utility:/var/lib/utility:ro"]
    healthcheck: { disable: true }
  postgres:
    # A newer major version would not open an existing volume.
    image: postgres:15-bookworm
    profiles: [gateways]
    depends_on:
      gateway-files: { condition: service_completed_successfully }
    environment:
      POSTGRES_USER: etalon
      POSTGRES_PASSWORD_FILE: /run/gateway/database.token
    volumes: ["postgres:/var/lib/postgresql/data", "gateway:/run/gateway:ro"]
    shm_size: 256m
    restart: unless-stopped

volumes:
  nmi:
  notified:
  maker:
  utility:
  founders:
  gateway:
  postgres:
