# This image can run every process of the store. Build it with: docker build -t toystore .
# Both images must use the same Debian release, because Node.js is copied from one to the other. BASE_IMAGE must provide
# `flock`, which a new container uses to detect that the previous container has released the volume.
ARG NODE_IMAGE=node:26-bookworm-slim
ARG BASE_IMAGE=debian:bookworm-slim

FROM ${NODE_IMAGE} AS dependencies
WORKDIR /image
COPY package.json package-lock.json .npmrc ./
# Remove files that only editors and compilers read. @nestjs/swagger installs TypeScript only for its compiler plugin.
# Markdown files stay, because many licences are in one, and some only in a README.
RUN npm ci --omit=dev --ignore-scripts --workspaces=false \
  && rm -rf node_modules/typescript node_modules/.bin \
  && find node_modules -type f \( -name '*.map' -o -name '*.d.*ts' -o -name '*.d.ts' \) -delete

FROM ${NODE_IMAGE} AS build
WORKDIR /build
COPY . .
RUN npm ci --ignore-scripts && node tools/workspace/build.mjs && node tools/packing/dist/main.js assemble \
  && cp "$(command -v node)" /node && mkdir -p -m 770 /folders/data /folders/secret \
  && if [ -f /usr/local/LICENSE ]; then cp /usr/local/LICENSE dist/LICENSE.node; fi
# Node.js needs libatomic, which Debian's slim image lacks.
RUN cp /usr/lib/*/libatomic.so.1 / && cp /usr/share/doc/libatomic1/copyright dist/LICENSE.libatomic
# The `toystore` command is a link, so that no wrapper stands between the lab and its signals, input and exit code. The
# lab recognizes the link's name, and then takes its defaults from the container.
RUN cp LICENSE dist && chmod 644 dist/LICENSE && chmod 755 dist/tools/lab/dist/main.js \
  && mkdir /commands && ln -s /opt/toystore/tools/lab/dist/main.js /commands/toystore

FROM ${BASE_IMAGE}
COPY --from=build /node /usr/local/bin/node
COPY --from=build /libatomic.so.1 /usr/lib/
COPY --from=build /commands/ /usr/local/bin/
COPY --from=dependencies /image/node_modules /opt/toystore/node_modules
COPY --from=build /build/dist /opt/toystore
# Every user in group 0 can write to these folders, because OpenShift runs containers with an arbitrary user id.
COPY --from=build --chown=10001:0 /folders/ /
WORKDIR /opt/toystore
# TOYSTORE_IMAGE enables the defaults of the `toystore` command, and makes messages suggest that command.
ENV NODE_ENV=production HOST=0.0.0.0 TOYSTORE_IMAGE=1
USER 10001:0
VOLUME /data
ENTRYPOINT ["/usr/local/bin/node"]
# By default, the container runs the whole store. To run a single service, pass apps/catalog/dist/main.js,
# apps/order/dist/main.js or apps/frontend/dist/main.js as the command.
CMD ["tools/lab/dist/main.js", "up", "--data-dir", "/data"]
