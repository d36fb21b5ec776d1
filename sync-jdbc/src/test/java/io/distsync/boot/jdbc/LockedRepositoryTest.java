package io.distsync.boot.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.lock.LockNotAcquiredException;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.data.jpa.repository.support.JpaRepositoryFactory;
import org.springframework.data.repository.CrudRepository;
import org.springframework.data.repository.NoRepositoryBean;
import org.springframework.data.repository.core.support.RepositoryComposition.RepositoryFragments;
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

    private static ApplicationContextRunner contexts() {
        return new ApplicationContextRunner()
                .withPropertyValues("sync.mode=local")
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class));
    }

    private static JpaRepositoryFactory factory() {
        return new JpaRepositoryFactory(SharedEntityManagerCreator.createSharedEntityManager(SESSIONS));
    }

    private static <T> ApplicationContextRunner with(Class<T> repository) {
        return contexts().withBean(repository, () -> factory().getRepository(repository));
    }

    private static Supplier<Boolean> isFree(SyncLocks locks) {
        return () -> CompletableFuture.supplyAsync(
                        () -> locks.tryLock("seats", Duration.ZERO).isPresent(), task -> new Thread(task).start())
                .join();
    }

    @Test
    void callFromOutsideHoldsTheLock() {
        with(Seats.class)
                .run(context -> assertThat(context.getBean(Seats.class).book(isFree(context.getBean(SyncLocks.class))))
                        .isFalse());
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

    public interface Booking {
        @SyncLocked("seats")
        boolean reserve(Supplier<Boolean> work);
    }

    static class BookingImpl implements Booking {
        @Override
        public boolean reserve(Supplier<Boolean> work) {
            return work.get();
        }
    }

    @NoRepositoryBean
    public interface ComposedSeats extends CrudRepository<Seat, Long>, Booking {
        default boolean reserveAny(Supplier<Boolean> work) {
            return reserve(work);
        }
    }

    static class Composition {
        @Bean
        ComposedSeats seats(Booking fragment) {
            return factory().getRepository(ComposedSeats.class, RepositoryFragments.just(fragment));
        }
    }

    @Test
    void defaultMethodMayCallAFragmentThatIsABean() {
        contexts()
                .withUserConfiguration(BookingImpl.class, Composition.class)
                .run(context -> assertThat(context.getBean(ComposedSeats.class)
                                .reserveAny(isFree(context.getBean(SyncLocks.class))))
                        .isFalse());
    }

    @NoRepositoryBean
    public interface GuardedSeats extends CrudRepository<Seat, Long> {
        @Override
        @SyncLocked(name = "seat:#{#id}", waitFor = "0s")
        boolean existsById(Long id);

        @Override
        @SyncLocked(name = "seats", waitFor = "0s")
        long count();
    }

    @Test
    void redeclaredMethodsNeedTheirLocks() {
        with(GuardedSeats.class).run(context -> {
            GuardedSeats seats = context.getBean(GuardedSeats.class);
            CrudRepository<Seat, Long> generic = seats;
            SyncLocks locks = context.getBean(SyncLocks.class);
            for (String name : List.of("seat:7", "seats")) {
                assertThat(locks.tryLockAsync(name, Duration.ZERO).join()).isPresent();
            }

            assertThatThrownBy(() -> seats.existsById(7L)).isInstanceOf(LockNotAcquiredException.class);
            assertThatThrownBy(() -> generic.existsById(7L)).isInstanceOf(LockNotAcquiredException.class);
            assertThatThrownBy(seats::count).isInstanceOf(LockNotAcquiredException.class);
        });
    }
}
