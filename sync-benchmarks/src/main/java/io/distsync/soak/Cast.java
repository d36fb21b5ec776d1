package io.distsync.soak;

import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** The nodes of a run. Nodes are replaced over time, but their number stays the same. */
final class Cast implements AutoCloseable {

    /* Threads. One thread at a time changes the cluster. Any thread may read the list of nodes. */

    private final World world;
    private final Random random;
    private final List<Member> members = new CopyOnWriteArrayList<>();
    private int joined;
    private boolean working;

    Cast(World world, Random random) {
        this.world = world;
        this.random = random;
        for (int i = 0; i < world.plan().members(); i++) {
            members.add(join());
        }
    }

    private Member join() {
        joined++;
        return new Member(world, "m" + joined, random.nextLong());
    }

    List<Member> members() {
        return members;
    }

    void startWork() {
        working = true;
        members.forEach(Member::startWork);
    }

    void stopWork() throws InterruptedException {
        working = false;
        for (Member member : members) {
            member.stopWork();
        }
    }

    /** Starts a new node, then shuts down or crashes a random old node. */
    void turnOver() throws InterruptedException {
        Member old = members.get(random.nextInt(members.size()));
        Member fresh = join();
        if (working) {
            fresh.startWork();
        }
        members.add(fresh);
        members.remove(old);
        if (random.nextInt(3) == 0) {
            old.crash();
            world.operations().add("node crash");
        } else {
            old.stopWork();
            old.close();
            world.operations().add("node shutdown");
        }
    }

    @Override
    public void close() {
        members.forEach(Member::close);
        members.clear();
    }
}
