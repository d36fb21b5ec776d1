package io.distsync.boot.internal.job;

import io.distsync.boot.autoconfigure.job.JobTransactions;
import io.distsync.internal.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;

/** Reports where {@link JobTransactions} overrules {@code @Transactional}. Needs Spring's optional transaction support. */
final class RollbackRules {

    private static final Logger log = LoggerFactory.getLogger(RollbackRules.class);

    private RollbackRules() {}

    /** Warns at startup of a rule such as {@code noRollbackFor}. */
    static void warnOfExemptions(JobMethod job) {
        if (new AnnotationTransactionAttributeSource(false).getTransactionAttribute(job.method(), job.beanType())
                        instanceof RuleBasedTransactionAttribute rules
                && rules.getRollbackRules().stream().anyMatch(NoRollbackRuleAttribute.class::isInstance)) {
            warn(job, "ignores noRollbackFor if it uses the store's database");
        }
    }

    /** Warns after a rollback for an exception that would otherwise have committed. */
    static void warnIfOverruled(JobMethod job, Throwable failure, BeanFactory beans) {
        beans.getBeanProvider(TransactionAttributeSource.class).ifUnique(source -> {
            TransactionAttribute rules = source.getTransactionAttribute(job.method(), job.beanType());
            if (rules != null && !rules.rollbackOn(failure)) {
                warn(
                        job,
                        "has rolled back, although its rules commit after "
                                + failure.getClass().getName());
            }
        });
    }

    private static void warn(JobMethod job, String problem) {
        LogEvent.JOBS_ROLLBACK_FORCED
                .on(log)
                .log(
                        "The transaction of {} {}. A failed attempt commits nothing, so that a retry cannot double its rows."
                                + " To keep rows, catch the exception or write them with REQUIRES_NEW",
                        job.described().place(),
                        problem);
    }
}
