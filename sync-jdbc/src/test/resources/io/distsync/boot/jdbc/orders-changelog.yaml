databaseChangeLog:
  - changeSet:
      id: orders
      author: shop
      changes:
        - sql:
            sql: CREATE TABLE orders (id bigint PRIMARY KEY)
