# The image of a replica or a gateway. docs/how-to/deploy.md explains how to run it.
# The base needs Node 26.14 or later with npm, and glibc.
ARG BASE=node:26-bookworm-slim

FROM ${BASE} AS build
WORKDIR /src
COPY . .
# The image gets the files of the package, and the dependencies in the versions of package-lock.json.
RUN node scripts/setup.mjs \
 && npm pack --ignore-scripts --loglevel=error \
 && npm prune --omit=dev --ignore-scripts --no-save --no-audit --no-fund --loglevel=error \
 && mkdir /opt/etalon \
 && tar -xzf etalon-*.tgz -C /opt/etalon --strip-components=1 --exclude=package/node_modules \
 && mv node_modules /opt/etalon \
 && chmod -R a+rX /opt/etalon

FROM ${BASE}
COPY --from=build /opt/etalon /opt/etalon
# A new volume gets the owner of the folder on which it is mounted. compose.yaml uses the second one.
RUN chmod 755 /opt/etalon/dist/bundle/cli/main.js \
 && ln -s /opt/etalon/dist/bundle/cli/main.js /usr/local/bin/etalon \
 && install -d -o 10001 -g 10001 -m 700 /var/lib/etalon /var/lib/etalon-founders
# Otherwise glibc keeps freed memory for each thread: up to 40 MiB more under load.
ENV MALLOC_ARENA_MAX=1
# Kubernetes can verify only of a number that it is not root.
USER 10001:10001
WORKDIR /var/lib/etalon
EXPOSE 4001 8001
HEALTHCHECK --interval=15s --timeout=10s --start-period=2m \
  CMD ["node", "/opt/etalon/deploy/healthcheck.mjs", "/var/lib/etalon/config.json", "live"]
ENTRYPOINT ["etalon"]
CMD ["start", "/var/lib/etalon/config.json"]
