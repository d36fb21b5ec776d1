/** Log events with stable names, for backends and recipes in any module. */
@NullMarked
package io.distsync.logging;

import org.jspecify.annotations.NullMarked;
