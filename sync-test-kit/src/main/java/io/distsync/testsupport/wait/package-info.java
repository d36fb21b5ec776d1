/** The way in which all tests wait. {@code sync-test-support} compiles this package too, so it uses only Awaitility. */
@NullMarked
package io.distsync.testsupport.wait;

import org.jspecify.annotations.NullMarked;
