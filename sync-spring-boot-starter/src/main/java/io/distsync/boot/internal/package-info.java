/** Types that several packages of the starter share. No package at or below this one is API. */
@NullMarked
package io.distsync.boot.internal;

import org.jspecify.annotations.NullMarked;
