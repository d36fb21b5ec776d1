/** Parses the {@code .properties}, YAML and JSON files of {@link io.distsync.boot.ConfigFiles}. */
@NullMarked
package io.distsync.boot.internal.config.file;

import org.jspecify.annotations.NullMarked;
