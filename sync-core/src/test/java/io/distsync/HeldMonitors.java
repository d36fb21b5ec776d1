package io.distsync;

import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.lang.management.ThreadInfo;
import java.util.List;
import java.util.stream.Stream;

/** The monitors that the current thread holds. */
public final class HeldMonitors {
    private HeldMonitors() {}

    @SuppressWarnings("deprecation") // Thread.threadId() needs JDK 19.
    public static List<String> classNames() {
        long[] current = {Thread.currentThread().getId()};
        ThreadInfo thread = ManagementFactory.getThreadMXBean().getThreadInfo(current, true, false)[0];
        return Stream.of(thread.getLockedMonitors())
                .map(MonitorInfo::getClassName)
                .toList();
    }
}
