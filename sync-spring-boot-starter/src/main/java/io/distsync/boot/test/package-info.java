/** Support for testing Spring Boot applications that use distsync. */
@NullMarked
package io.distsync.boot.test;

import org.jspecify.annotations.NullMarked;
