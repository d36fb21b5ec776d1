/** The tiers of the build: which tests run with {@code mvn test}, with {@code mvn verify}, in CI and with {@code -Pfull}. */
@NullMarked
package io.distsync.testsupport.tier;

import org.jspecify.annotations.NullMarked;
