package io.distsync.boot.internal.cache;

import static io.distsync.testsupport.wait.Waits.eventually;

import com.netflix.appinfo.HealthCheckHandler;
import io.distsync.boot.internal.health.WithoutEurekaClient;
import io.lettuce.core.RedisClient;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.springframework.boot.SpringApplication;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.http.converter.json.JacksonJsonHttpMessageConverter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.json.JsonMapper;

/** A {@link TypicalApplication} with Spring Cloud, Eureka's health check, Redis, observations and a controller. */
@Import({
    TypicalApplication.class,
    WithoutEurekaClient.HealthCheck.class,
    NeighbourApplication.OtherRegistry.class,
    NeighbourApplication.Observations.class,
    NeighbourApplication.Orders.class
})
public class NeighbourApplication {

    public static Map<String, String> run(String... arguments) throws Exception {
        try (ConfigurableApplicationContext context = SpringApplication.run(NeighbourApplication.class, arguments)) {
            if (context.containsBean("syncService")) {
                awaitHeartbeats(context.getEnvironment().getRequiredProperty("spring.data.redis.url"));
            }
            Queue<String> observed = context.getBean(Observations.class).names;
            String whileIdle = Set.copyOf(observed).toString();
            context.getBean(StringRedisTemplate.class).hasKey("key");
            String ofOwnCall = Set.copyOf(observed).toString();

            Map<String, String> facts = TypicalApplication.describe(context);
            facts.put("observations while idle", whileIdle);
            facts.put("observations of a call", ofOwnCall);
            LoadBalancerClient balancer = context.getBean(LoadBalancerClient.class);
            facts.put(
                    "instances",
                    IntStream.range(0, 20)
                            .mapToObj(i -> Objects.requireNonNull(balancer.choose("users"))
                                    .getInstanceId())
                            .distinct()
                            .toList()
                            .toString());
            facts.put("lookups", context.getBean(OtherRegistry.class).lookups.toString());
            facts.put(
                    "eureka",
                    context.getBean(HealthCheckHandler.class).getStatus(null).toString());
            for (Class<?> type : List.of(DiscoveryClient.class, TaskScheduler.class, JsonMapper.class)) {
                facts.put(
                        "winner " + type.getSimpleName(),
                        context.getBean(type).getClass().getName());
            }
            facts.put("response", response(context));
            return facts;
        }
    }

    /** Waits until Redis has counted other commands than {@code INFO} five times. */
    private static void awaitHeartbeats(String url) {
        try (RedisClient client = RedisClient.create(url)) {
            var commands = client.connect().sync();
            Set<String> counts = new HashSet<>();
            eventually().until(() -> {
                counts.add(commands.info("commandstats").replaceAll("cmdstat_info.*", ""));
                return counts.size() > 5;
            });
        }
    }

    private static String response(ConfigurableApplicationContext context) throws Exception {
        return MockMvcBuilders.standaloneSetup(context.getBean(Orders.class))
                .setMessageConverters(new JacksonJsonHttpMessageConverter(context.getBean(JsonMapper.class)))
                .build()
                .perform(MockMvcRequestBuilders.get("/order"))
                .andReturn()
                .getResponse()
                .getContentAsString();
    }

    @RestController
    static class Orders {

        record Order(long id, BigDecimal total, Instant placed, Thread.State state) {}

        @GetMapping("/order")
        Order order() {
            return new Order(Long.MAX_VALUE, new BigDecimal("1.50"), Instant.EPOCH, Thread.State.NEW);
        }
    }

    static class Observations implements ObservationHandler<Observation.Context> {

        final Queue<String> names = new ConcurrentLinkedQueue<>();

        @Override
        public void onStart(Observation.Context context) {
            names.add(String.valueOf(context.getName()));
        }

        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }
    }

    static class OtherRegistry implements DiscoveryClient {

        final AtomicInteger lookups = new AtomicInteger();

        @Override
        public String description() {
            return "other";
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            lookups.incrementAndGet();
            return List.of(new DefaultServiceInstance("u", service, "10.0.0.9", 80, false));
        }

        @Override
        public List<String> getServices() {
            return List.of("users");
        }
    }
}
