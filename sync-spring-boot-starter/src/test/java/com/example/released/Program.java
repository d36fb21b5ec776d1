package com.example.released;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** Marks a Spring Boot application whose {@code main} method writes a {@link Transcript}. All sizes are in MiB. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
public @interface Program {

    /** The releases whose behaviour this build must keep. The program is compiled against the first one. */
    String[] releases();

    /** The value of {@code sync.mode}. In Redis mode, each run has an empty server of its own. */
    String mode() default "redis";

    /** Whether the class path contains Spring MVC and Tomcat. */
    boolean web() default false;

    /**
     * Whether to set {@code sync.lifecycle.load-wait}. Otherwise, the first loads race with the start, and the winner decides
     * which readiness events are published.
     */
    boolean waitsForLoads() default true;

    /** The maximum size of the heap. */
    int heap() default 64;

    /** The ceiling of each {@linkplain Transcript#measureHeap() measurement} of the heap, including Spring's own objects. */
    int retainedHeap() default 19;

    /** The ceiling of the memory that the run leaves in Redis. */
    int redisMemory() default 3;
}
