# Servers for the sample. With the Maven profile "compose", Spring Boot starts them and connects the sample to them.
name: distsync-sample

services:
  # Docker chooses free ports for Redis and PostgreSQL, and Spring Boot looks them up.
  redis:
    image: redis:7
    command: redis-server --appendonly yes
    ports:
      - "127.0.0.1::6379"

  postgres:
    image: postgres:18
    environment:
      POSTGRES_DB: sample
      POSTGRES_USER: sample
      POSTGRES_PASSWORD: sample
    ports:
      - "127.0.0.1::5432"
    healthcheck:
      # The temporary server that creates the database does not listen on TCP.
      test: pg_isready --host 127.0.0.1 --username sample
      interval: 2s
      retries: 30

  # Spring Boot derives no connection details from a Kafka service, so this port is fixed.
  # The image advertises localhost:9092, which is also the default of spring.kafka.bootstrap-servers.
  kafka:
    image: apache/kafka:4.1.0
    ports:
      - "127.0.0.1:9092:9092"
