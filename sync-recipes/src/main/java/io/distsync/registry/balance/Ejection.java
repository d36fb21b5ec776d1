package io.distsync.registry.balance;

import java.time.Instant;

/**
 * An instance that temporarily receives no calls because its calls failed.
 *
 * @param until the end of the ejection, by the clock of this process
 * @param times the number of recent ejections, including this one; it multiplies the duration
 */
public record Ejection(String instanceId, Instant until, int times) {}
