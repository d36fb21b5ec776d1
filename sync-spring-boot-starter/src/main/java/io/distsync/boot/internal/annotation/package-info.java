/** Passes the beans with annotated methods to the listeners and the recipes. This package is not API. */
@NullMarked
package io.distsync.boot.internal.annotation;

import org.jspecify.annotations.NullMarked;
