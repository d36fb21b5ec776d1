package io.distsync.boot.docs;

import io.distsync.DistributedSync;
import io.distsync.SyncTopic;
import io.distsync.boot.SyncListener;
import org.springframework.stereotype.Service;

@Service
class NoticeBoard {

    @SyncTopic("notice")
    record Notice(String text, int likes) {

        Notice() {
            this("", 0);
        }
    }

    private final DistributedSync<Notice> notice;

    NoticeBoard(DistributedSync<Notice> notice) {
        this.notice = notice;
    }

    void post(String text) {
        notice.put(new Notice(text, 0));
    }

    void like() {
        notice.update(current -> new Notice(current.text(), current.likes() + 1));
    }

    Notice current() {
        return notice.get();
    }

    @SyncListener
    void changed(Notice now) {
        System.out.println(now.text() + " has " + now.likes() + " likes");
    }
}
