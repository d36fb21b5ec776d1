package io.distsync.boot.docs;

import io.distsync.Topic;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class LimitTopics {

    @Bean
    Topic<Integer> uploadLimit() {
        return Topic.of("limit:upload", Integer.class).withInitial(() -> 10);
    }

    @Bean
    Topic<Integer> downloadLimit() {
        return Topic.of("limit:download", Integer.class).withInitial(() -> 50);
    }
}
