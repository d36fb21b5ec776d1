/** Support for tests that compare the documents with the sources. */
@NullMarked
package io.distsync.testsupport.docs;

import org.jspecify.annotations.NullMarked;
