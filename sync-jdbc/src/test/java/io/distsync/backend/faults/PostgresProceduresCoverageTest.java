package io.distsync.backend.faults;

/** Checks that {@link PostgresProceduresTest} performs all procedures of PostgreSQL. */
class PostgresProceduresCoverageTest extends OperationsCoverage {

    PostgresProceduresCoverageTest() {
        super(Procedure.POSTGRES_PAGES, PostgresProceduresTest.TABLE);
    }
}
