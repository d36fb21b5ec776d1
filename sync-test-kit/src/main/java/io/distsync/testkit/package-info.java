/** The entry point of the test kit, which runs all conformance suites on a backend. */
@NullMarked
package io.distsync.testkit;

import org.jspecify.annotations.NullMarked;
