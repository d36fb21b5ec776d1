package io.distsync.boot.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.jpa.repository.support.JpaRepositoryFactory;
import org.springframework.data.repository.CrudRepository;
import org.springframework.data.repository.NoRepositoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

/** Tests {@link SyncLocked} on the interface of a Spring Data repository, which the class behind the proxy does not implement. */
@SlowTest
class LockedRepositoryTest {

    @AutoClose
    private static final SessionFactory SESSIONS = new Configuration()
            .addAnnotatedClass(Seat.class)
            .setProperty("hibernate.connection.url", "jdbc:h2:mem:seats")
            .buildSessionFactory();

    @Entity(name = "Seat")
    static class Seat {
        @Id
        long id;
    }

    @NoRepositoryBean
    public interface Seats extends CrudRepository<Seat, Long> {
        @SyncLocked("seats")
        default boolean book(Supplier<Boolean> work) {
            return work.get();
        }
    }

    @NoRepositoryBean
    public interface CarelessSeats extends Seats {
        default boolean bookAny() {
            return book(() -> true);
        }
    }

    private static <T> ApplicationContextRunner with(Class<T> repository) {
        return new ApplicationContextRunner()
                .withPropertyValues("sync.mode=local")
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class))
                .withBean(
                        repository,
                        () -> new JpaRepositoryFactory(SharedEntityManagerCreator.createSharedEntityManager(SESSIONS))
                                .getRepository(repository));
    }

    @Test
    void callFromOutsideHoldsTheLock() {
        with(Seats.class).run(context -> {
            SyncLocks locks = context.getBean(SyncLocks.class);
            Supplier<Boolean> isFree =
                    () -> locks.tryLock("seats", Duration.ZERO).isPresent();

            assertThat(context.getBean(Seats.class)
                            .book(() -> CompletableFuture.supplyAsync(isFree, task -> new Thread(task).start())
                                    .join()))
                    .isFalse();
        });
    }

    @Test
    void defaultMethodThatCallsALockedOneFailsTheStart() {
        with(CarelessSeats.class)
                .run(
                        context -> assertThat(context)
                                .getFailure()
                                .hasStackTraceContaining(
                                        "CarelessSeats.book(Supplier) would run without its annotation when bookAny() calls it"));
    }
}
