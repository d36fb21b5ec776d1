package io.distsync.admin;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The cases for the kind {@code shards}. */
abstract class ShardInventoryCases extends CoordinationTestBase {

    @Override
    ResourceKind kindOf(Node node) {
        return node.shards.inventory();
    }

    private ShardGroup join(Node node, int count, int maxShards) {
        ShardOptions options =
                ShardOptions.defaults().withSettleTime(Duration.ZERO).withMaxShards(maxShards);
        return node.shards.join(name, count, options, new ShardListener() {});
    }

    @Test
    @DisplayName("O21: a group shows the owner of each shard, and reports unowned shards and differing counts")
    void owners() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        ShardGroup first = join(a, 5, 2);
        eventually().until(() -> first.owned().size() == 2);
        assertThat(list(name).get(0).details()).containsEntry("shardCount", 5).containsEntry("unowned", 3);
        assertThat(find().problems()).containsExactly("3 of 5 shards have no owner.");

        ShardGroup second = join(b, 5, 3);
        eventually().until(() -> second.owned().size() == 3);
        assertThat(column("members", "id")).containsExactly(a.name(), b.name());
        assertThat(column("members", "shards")).containsExactly(2, 3);
        List<?> owners = (List<?>) detail("owners");
        assertThat(second.owned())
                .map(Shard::index)
                .allMatch(shard -> owners.get(shard).equals(1));
        assertThat(find().problems()).isEmpty();

        join(operator, 7, 7);
        eventually()
                .untilAsserted(() ->
                        assertThat(find().problems()).singleElement().asString().contains("has 5 shards", "[7]"));
    }

    @Test
    @DisplayName("O21: a group whose last member has left is no problem")
    void retiredGroup() {
        ShardGroup group = join(new Node(nodes), 4, 4);
        eventually().until(() -> group.owned().size() == 4);

        group.close();

        eventually().until(() -> detail("memberCount").equals(0));
        assertThat(find().problems()).isEmpty();
    }

    @Test
    @DisplayName("O21: a group whose last member has crashed is a problem")
    @Needs({CONNECTION, STORE_TIME})
    void crashedGroup() {
        Node node = new Node(nodes);
        ShardGroup group = join(node, 4, 4);
        eventually().until(() -> group.owned().size() == 4);

        node.cut();
        nodes.advance(Duration.ofMinutes(1));

        eventually()
                .untilAsserted(() -> assertThat(find().problems())
                        .containsExactly(
                                "4 of 4 shards have no owner, because the lease of the last member has expired."));
        node.heal();
    }
}
