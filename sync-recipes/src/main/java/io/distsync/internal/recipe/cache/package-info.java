/** The parts of the near cache that the Spring Boot starter also uses. */
@NullMarked
package io.distsync.internal.recipe.cache;

import org.jspecify.annotations.NullMarked;
