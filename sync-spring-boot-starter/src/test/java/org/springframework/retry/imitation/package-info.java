/**
 * A stand-in for the Spring Retry library, which is not a build dependency. The starter recognizes its advisors by
 * package name.
 */
@NullMarked
package org.springframework.retry.imitation;

import org.jspecify.annotations.NullMarked;
