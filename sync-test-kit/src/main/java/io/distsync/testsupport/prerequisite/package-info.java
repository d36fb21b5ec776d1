/** The prerequisites of conformance cases: what a case needs, and what a store lacks. */
@NullMarked
package io.distsync.testsupport.prerequisite;

import org.jspecify.annotations.NullMarked;
