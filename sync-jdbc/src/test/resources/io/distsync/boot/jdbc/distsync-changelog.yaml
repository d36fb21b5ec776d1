databaseChangeLog:
  - changeSet:
      id: distsync-schema
      author: shop
      runOnChange: true
      changes:
        - sqlFile:
            path: io/distsync/backend/jdbc/distsync.sql
            splitStatements: false
