/** A backend that uses only the public API, as the backend of another project would. */
@NullMarked
package io.distsync.example;

import org.jspecify.annotations.NullMarked;
