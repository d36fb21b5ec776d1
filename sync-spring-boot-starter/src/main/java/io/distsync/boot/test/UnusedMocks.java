package io.distsync.boot.test;

import java.util.Arrays;
import java.util.Objects;
import org.mockito.Mockito;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.SingletonBeanRegistry;

/** Keeps the calls that listeners make during a reset out of the next test's verifications. Needs Mockito. */
final class UnusedMocks {

    private UnusedMocks() {}

    /** Runs the action, and clears the invocations of each mock bean that had none before. Stubbings stay. */
    static void preserve(SingletonBeanRegistry beans, Runnable action) {
        Object[] unused = Arrays.stream(beans.getSingletonNames())
                .map(beans::getSingleton)
                .filter(Objects::nonNull)
                .map(bean -> Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean), bean))
                .filter(UnusedMocks::isUnusedMock)
                .toArray();
        action.run();
        Mockito.clearInvocations(unused);
    }

    private static boolean isUnusedMock(Object bean) {
        var details = Mockito.mockingDetails(bean);
        return details.isMock() && details.getInvocations().isEmpty();
    }
}
