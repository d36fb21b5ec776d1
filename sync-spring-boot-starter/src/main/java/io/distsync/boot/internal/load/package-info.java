/** Makes the readiness of the application wait for the first loads of its listener methods and injected views. */
@NullMarked
package io.distsync.boot.internal.load;

import org.jspecify.annotations.NullMarked;
