package example;

import io.distsync.SyncService;
import io.distsync.SyncTopic;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Counts its runs. With an argument, it first uses each recipe. */
@SpringBootApplication
class Application {

    @SyncTopic("visits")
    record Visits(long count) {
        Visits() {
            this(0);
        }
    }

    public static void main(String[] arguments) throws Exception {
        try (var context = SpringApplication.run(Application.class)) {
            if (arguments.length > 0) {
                Recipes.useEach(context);
            }
            SyncService sync = context.getBean(SyncService.class);
            System.out.println(sync.optimisticUpdate(Visits.class, visits -> new Visits(visits.count() + 1)).value());
        }
    }
}
