/** Inspects the application's objects: their fields, whether they can change, and whether they have changed. */
@NullMarked
package io.distsync.internal.value;

import org.jspecify.annotations.NullMarked;
