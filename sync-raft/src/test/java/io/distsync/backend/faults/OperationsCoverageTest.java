package io.distsync.backend.faults;

/** Checks that {@link OperationsTest} performs all procedures except those of PostgreSQL. */
class OperationsCoverageTest extends OperationsCoverage {

    OperationsCoverageTest() {
        super(Procedure.GENERAL_PAGES, OperationsTest.TABLE);
    }
}
