/** The application of docs/start/getting-started.md. It has its own package to isolate component scanning. */
@NullMarked
package io.distsync.boot.first.docs;

import org.jspecify.annotations.NullMarked;
