package io.distsync.testing.docs;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** The guide's tutorial application, which the examples in docs/start/testing.md test. */
@SpringBootApplication
class DemoApplication {}
