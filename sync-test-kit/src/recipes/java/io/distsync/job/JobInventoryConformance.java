package io.distsync.job;

import static io.distsync.admin.KindUnderTest.column;
import static io.distsync.admin.KindUnderTest.verbs;
import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.admin.Action;
import io.distsync.admin.KindUnderTest;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceQuery;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules for the kind {@code jobs}. The operator's node has another namespace, and does not know the jobs. */
public abstract class JobInventoryConformance extends JobCommandConformance {

    private KindUnderTest operator() {
        Node node = new Node(jobs -> jobs.namespace(nodes.unique("operators")));
        return KindUnderTest.of(node.service(), node.jobs.inventory());
    }

    private String id() {
        return JOB + "@" + nodes.unique("jobs");
    }

    @Test
    @Tag("job-inventory")
    @DisplayName("O38: any node lists the jobs of all namespaces in pages")
    @Needs(ADMIN)
    void inventoryListsAllNamespaces() {
        KindUnderTest jobs = operator();
        for (String namespace : List.of("operators", "other shop")) {
            Node node = new Node(builder -> builder.namespace(nodes.unique(namespace)));
            Stream.of("a", "a/0", "b@c d")
                    .forEach(name -> node.schedule(nodes.unique(namespace + name), EVERY_100, OPTIONS, NO_WORK));
            moveTo(namespace.equals("operators") ? 100 : 200, node);
            node.jobs.close();
        }

        List<Resource> all =
                jobs.all(ResourceQuery.defaults().withFilter(nodes.unique("")).withLimit(2));

        assertThat(all).hasSize(6).allSatisfy(job -> {
            assertThat(job.details()).containsEntry("lastOutcome", "SUCCEEDED").containsEntry("schedule", "every 100");
            assertThat(column(jobs.get(job.id()), "runs", "outcome")).containsExactly("SUCCEEDED");
        });
        assertThat(all).extracting(job -> job.details().get("namespace")).contains(nodes.unique("other shop"));
    }

    @Test
    @Tag("job-inventory")
    @DisplayName("O38: a job shows its runs, and whether it is failing, overdue or orphaned")
    @Needs(ADMIN)
    void inventoryShowsRunsAndProblems() {
        KindUnderTest jobs = operator();
        Node node = new Node().schedule(JOB, EVERY_100, OPTIONS, run -> {
            throw new IllegalStateException("secret");
        });
        assertThat(jobs.get(id()).problems()).isEmpty();
        moveTo(100, node);
        moveTo(200, node);

        Resource failing = jobs.get(id());
        assertThat(failing.problems()).singleElement().asString().contains("failing");
        assertThat(column(failing, "runs", "due")).containsExactly(at(200).toString(), at(100).toString());
        assertThat(failing.toString()).contains("IllegalStateException").doesNotContain("secret");
        assertThat(jobs.withValues(id()).toString()).contains("secret");

        assertThat(node.jobs.stop()).succeedsWithin(BOUND);
        now = at(900);
        assertThat(jobs.get(id()).problems()).anyMatch(problem -> problem.contains("orphaned"));
        assertThat(new KindUnderTest(node.jobs.inventory()).get(id()).problems())
                .anyMatch(problem -> problem.contains("overdue by 10 min"));
    }

    @Test
    @Tag("job-inventory")
    @DisplayName("O39: a repeated action on a job is stale, but the runs of the job make no action stale")
    @Needs(ADMIN)
    void inventoryBindsActions() {
        KindUnderTest jobs = operator();
        Node node = start(EVERY_100, OPTIONS);
        Action pause = jobs.offered(id(), "pause");
        moveTo(100, node);

        jobs.kind().perform(pause);
        settle(node);
        moveTo(210, node);
        Action run = jobs.perform(id(), "run");
        settle(node);
        jobs.assertStale(run);
        settle(node);
        assertThat(runs).extracting(JobRun::isManual).containsExactly(false, true);

        jobs.perform(id(), "resume");
        settle(node);
        assertThat(runs).hasSize(3).last().extracting(JobRun::due).isEqualTo(at(200));
        jobs.assertStale(pause);
        node.jobs.close();
        jobs.assertStale(new Action("jobs", id(), "delete", "", pause.expected(), Map.of()));
        jobs.assertStale(jobs.perform(id(), "delete"));
        assertThat(jobs.kind().find(id(), ResourceQuery.defaults())).isEmpty();
    }

    @Test
    @Tag("job-inventory")
    @DisplayName("O38: a job shows a manual run from its start, and the one request that waits behind it")
    @Needs(ADMIN)
    void inventoryShowsRequests() {
        KindUnderTest jobs = operator();
        Blocker blocker = new Blocker();
        Node node = new Node().schedule(JOB, EVERY_100, OPTIONS, blocker);
        settle(node);
        jobs.perform(id(), "run");
        blocker.awaitRun();

        Resource running = jobs.get(id());
        assertThat(column(running, "runs", "manual")).containsExactly(true);
        assertThat(running.details()).doesNotContainKey("requested");
        assertThat(running.actions().get(0).warning()).startsWith("One additional run");

        jobs.perform(id(), "run");
        Resource waiting = jobs.get(id());
        assertThat(waiting.details()).containsKey("requested");
        assertThat(waiting.actions().get(0).warning()).contains("joins it");

        jobs.perform(id(), "run");
        blocker.open();
        settle(node);
        assertThat(jobs.get(id()).details()).containsEntry("runCount", 2).doesNotContainKey("requested");
    }

    @Test
    @Tag("job-inventory")
    @DisplayName("O38: a paused job has no next due time, and the due times that it misses are no runs")
    @Needs(ADMIN)
    void inventoryShowsPauseAndMisses() {
        KindUnderTest jobs = operator();
        Node node = start(EVERY_100, OPTIONS);
        jobs.perform(id(), "pause");
        settle(node);
        moveTo(310, node);
        assertThat(jobs.get(id()).details()).doesNotContainKey("nextDue");

        jobs.perform(id(), "resume");
        settle(node);

        Resource resumed = jobs.get(id());
        assertThat(resumed.details()).containsEntry("runCount", 1).containsEntry("nextDue", at(400).toString());
        assertThat(column(resumed, "runs", "due")).containsExactly(at(300).toString());
        assertThat(column(resumed, "missedPeriods", "from")).containsExactly(at(100).toString());
        assertThat(column(resumed, "missedPeriods", "until")).containsExactly(at(200).toString());
    }

    @Test
    @Tag("job-inventory")
    @DisplayName("O38: a job with shards shows the attempts of each shard, and cannot be deleted while one runs")
    @Needs(ADMIN)
    void inventoryShowsShards() {
        KindUnderTest jobs = operator();
        Node node = new Node();
        Blocker blocker = new Blocker();
        ShardOptions options =
                ShardOptions.defaults().withLease(Duration.ofDays(300)).withSettleTime(Duration.ZERO);
        ShardGroup group = node.shards.join(nodes.unique("tenants"), 2, options, new ShardListener() {});
        node.jobs.scheduleForEachShard(JOB, group, EVERY_100, OPTIONS, blocker);
        eventually().until(() -> group.owned().size() == 2);
        settle(node);
        now = at(100);
        node.lookAtClock();
        blocker.awaitRun();

        Resource running = jobs.get(id());
        assertThat(running.details()).containsEntry("state", "RUNNING").containsEntry("shards", 2);
        assertThat(column(running, "runs", "outcome")).containsExactly("RUNNING");
        assertThat(verbs(running)).containsExactly("run", "pause");

        blocker.open();
        settle(node);
        assertThat(column(jobs.get(id()), "runs", "shard")).containsExactlyInAnyOrder(0, 1);
    }
}
