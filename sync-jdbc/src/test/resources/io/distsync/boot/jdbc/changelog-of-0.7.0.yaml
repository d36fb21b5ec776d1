databaseChangeLog:
  - changeSet:
      id: distsync-leftovers
      author: shop
      changes:
        - sqlFile:
            path: io/distsync/backend/jdbc/layouts/distsync-leftovers.sql
            splitStatements: false
  - changeSet:
      id: distsync-1
      author: shop
      changes:
        - sqlFile:
            path: io/distsync/backend/jdbc/postgresql/V1__distsync.sql
            splitStatements: false
  - changeSet:
      id: distsync-2
      author: shop
      changes:
        - sqlFile:
            path: io/distsync/backend/jdbc/layouts/distsync-layout-2.sql
            splitStatements: false
