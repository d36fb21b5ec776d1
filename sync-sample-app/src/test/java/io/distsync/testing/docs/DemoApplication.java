package io.distsync.testing.docs;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** The application of the tutorial, which the examples in docs/start/testing.md test. */
@SpringBootApplication
class DemoApplication {}
