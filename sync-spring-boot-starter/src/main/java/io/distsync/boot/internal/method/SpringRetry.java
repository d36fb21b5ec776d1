package io.distsync.boot.internal.method;

import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;

/**
 * Keeps the advice of the Spring Retry library outside the starter's interceptors. The library adds its advisor to the
 * same proxy as transactions, so it would otherwise run inside the lock. All attempts would then share one grant and
 * block waiters during back-off. Spring Framework's own {@code @Retryable} needs no reordering, because its
 * post-processor runs later.
 */
final class SpringRetry {

    private static final String RETRY_PACKAGE = "org.springframework.retry.";
    private static final String TRANSACTION_PACKAGE = "org.springframework.transaction.";

    private SpringRetry() {}

    /**
     * Moves the newly added first advisor behind the retry advisors. It always stays ahead of the transaction advisor,
     * even if one transaction encloses all attempts.
     */
    static void moveInsideRetries(Advised proxy, @Nullable Advisor added) {
        Advisor[] advisors = proxy.getAdvisors();
        if (advisors.length == 0 || advisors[0] != added) {
            return;
        }
        int position = 0;
        for (int i = 1; i < advisors.length && !isFrom(TRANSACTION_PACKAGE, advisors[i]); i++) {
            if (isFrom(RETRY_PACKAGE, advisors[i])) {
                position = i;
            }
        }
        if (position > 0) {
            proxy.removeAdvisor(0);
            proxy.addAdvisor(position, advisors[0]);
        }
    }

    private static boolean isFrom(String packages, Advisor advisor) {
        return advisor.getClass().getName().startsWith(packages);
    }
}
