-- The sample's own table in PostgreSQL mode. The lock lets several nodes start at the same time.
BEGIN;
SELECT pg_advisory_xact_lock(hashtext('sample_order'));
CREATE TABLE IF NOT EXISTS sample_order (
    id       bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    customer text    NOT NULL,
    quantity integer NOT NULL
);
COMMIT;
