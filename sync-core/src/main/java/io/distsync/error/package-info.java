/** Exceptions. Each type states whether the failed operation may have been applied. */
@NullMarked
package io.distsync.error;

import org.jspecify.annotations.NullMarked;
