package io.distsync.boot.docs;

import io.distsync.DistributedSync;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Service;

@Service
class UploadPolicy {

    private final DistributedSync<Integer> limit;

    UploadPolicy(@Qualifier("uploadLimit") DistributedSync<Integer> limit) {
        this.limit = limit;
    }

    boolean allows(int files) {
        return files <= limit.get();
    }
}
