/**
 * A backend that replicates its topics among the application's own nodes, on Apache Ratis. See {@link
 * io.distsync.backend.raft.RaftSyncBackend}.
 *
 * <p>Read the five parts of the implementation in this order:
 *
 * <ol>
 *   <li>State: {@code TopicStateMachine} applies each {@code Command} to the {@code Topics}. {@code Compaction}
 *       stores a {@code StateSnapshot}, and {@code SnapshotSender} transfers it.
 *   <li>Calls: {@code StoreClient} validates them and {@code ReplicatedStore} admits them. {@code Proposer} and {@code
 *       ReadBarrier} send them through the {@code Router} to the leader's {@code Leadership}, which checks
 *       the {@code Quota}. {@code LeaderDuties} adds the leader's own commands.
 *   <li>Membership: {@code Discovery} follows the {@code BootstrapRule}, and the leader runs {@code MembershipChanges}.
 *   <li>Operations: {@code RaftStoreAdmin} lists and loads topics. {@code RaftInventory} describes the members through {@code
 *       MemberCalls}. {@code OfflineExport} backs up the directory of a stopped member.
 *   <li>Server: {@code Supervisor} runs a {@code RatisServer} in a {@code MemberDirectory}, behind a {@code PortGuard}.
 *       {@code Recovery} checks the files first. {@code DiskWatch} and {@code StateWatch} report problems, and
 *       {@code Liveness} decides whether the member is stale.
 * </ol>
 */
@NullMarked
package io.distsync.backend.raft;

import org.jspecify.annotations.NullMarked;
