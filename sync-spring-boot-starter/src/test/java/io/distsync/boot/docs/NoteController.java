package io.distsync.boot.docs;

import io.distsync.CasResult;
import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.version.Version;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

@RestController
class NoteController {

    @SyncTopic("notes")
    record Note(String content) {}

    private final SyncMap<Note> notes;

    NoteController(SyncMap<Note> notes) {
        this.notes = notes;
    }

    @GetMapping("/notes/{id}")
    ResponseEntity<Note> read(@PathVariable String id) {
        return notes.get(id)
                .map(note -> ResponseEntity.ok().eTag(note.version().toString()).body(note.value()))
                .orElseGet(() -> ResponseEntity.notFound().build());
    }

    @PutMapping("/notes/{id}")
    ResponseEntity<Note> save(
            @PathVariable String id, @RequestHeader("If-Match") Version seen, @RequestBody Note note) {
        CasResult<Note> result = notes.compareAndSet(id, seen, note);
        return ResponseEntity.status(result.isCommitted() ? HttpStatus.OK : HttpStatus.PRECONDITION_FAILED)
                .eTag(result.current().version().toString())
                .body(result.current().value());
    }
}
