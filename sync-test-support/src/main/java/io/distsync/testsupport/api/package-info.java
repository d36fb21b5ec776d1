/** The record of the public API, in which a review sees each change. */
@NullMarked
package io.distsync.testsupport.api;

import org.jspecify.annotations.NullMarked;
