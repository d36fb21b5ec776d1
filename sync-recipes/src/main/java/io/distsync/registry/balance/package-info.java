/** Client-side load balancing: strategies that choose an instance, and ejection of failing instances. */
@NullMarked
package io.distsync.registry.balance;

import org.jspecify.annotations.NullMarked;
