# Runs each process of the store in its own container. Start it with `docker compose up --build`.
#
# CURRENCY and RESTOCK come from the shell. The catalog stores them, so a later start need not set them again.
#
# The catalog and the replicas listen on all addresses, because a container can rejoin the network with another address.
# An override with host networking must set their HOST, or their ports are open to other machines.
name: toystore

x-service: &service
  image: toystore
  pull_policy: never # the image is built locally
  read_only: true
  restart: unless-stopped
  stop_grace_period: 30s
x-settings: &settings
  DATA_DIR: /data
  CLUSTER_SECRET_FILE: /secret/cluster-secret # the first process to start creates this file
  CATALOG_URL: http://catalog:8082
  CURRENCY: ${CURRENCY:-}
  RESTOCK: ${RESTOCK:-}
x-members: &members order-1=http://order-1:8091;1,order-2=http://order-2:8092;1,order-3=http://order-3:8093;1

services:
  catalog:
    <<: *service
    build: . # builds the image for all services, because concurrent builds of one tag can fail with "image already exists"
    command: [apps/catalog/dist/main.js]
    environment:
      <<: *settings
      HOST: 0.0.0.0
      MEMBERS: &catalogs catalog=http://catalog:8082;1 # the URL that it advertises, which would otherwise follow HOST
      CATALOG_MEMBERS: *catalogs # the `toystore` command recognizes a catalog by these equal lists
    volumes: [catalog:/data, secret:/secret]
  order-1:
    <<: *service
    command: [apps/order/dist/main.js]
    environment: { <<: *settings, MEMBERS: *members, NODE_ID: order-1, HOST: 0.0.0.0 }
    volumes: [order-1:/data, secret:/secret]
  order-2:
    <<: *service
    command: [apps/order/dist/main.js]
    environment: { <<: *settings, MEMBERS: *members, NODE_ID: order-2, HOST: 0.0.0.0 }
    volumes: [order-2:/data, secret:/secret]
  order-3:
    <<: *service
    command: [apps/order/dist/main.js]
    environment: { <<: *settings, MEMBERS: *members, NODE_ID: order-3, HOST: 0.0.0.0 }
    volumes: [order-3:/data, secret:/secret]
  frontend:
    <<: *service
    command: [apps/frontend/dist/main.js]
    environment: { <<: *settings, MEMBERS: *members, INTERNAL_HOST: frontend, SHUTDOWN_DELAY_MS: 0 }
    volumes: [secret:/secret]
    ports: ['127.0.0.1:8080:8080']

volumes: { catalog, order-1, order-2, order-3, secret }
