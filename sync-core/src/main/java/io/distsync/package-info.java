/** Versioned shared state: the service, its topics, and the views and maps that applications use. */
@NullMarked
package io.distsync;

import org.jspecify.annotations.NullMarked;
