// The file with the user's log of questions, for all councils.
#pragma once

#include <cstdint>
#include <filesystem>

#include "tools/decentctl/asking/question_log.h"

namespace decentd {

// Its lock covers the log and all conversations, unless the file system has no locks.
std::filesystem::path FolderOfConversations();

// A lost log is replaced by LostQuestions.
QuestionLog ReadQuestionLog();
// REQUIRES: the lock. After a failure, the log is lost.
void WriteQuestionLog(const QuestionLog& log);
// Returns its new id.
uint64_t AppendQuestion(NotedQuestion question);

// Adds this command's question to the log, without receivers. Call it before anything can fail.
// Otherwise, a later command would mistake an older conversation for this one.
void NoteQuestion();
// Of this command's question, or 0 if it has none.
uint64_t OwnQuestionId();
// Sets NotedQuestion::is_unrestricted of this command's question, unless its receivers are known.
void NoteUnrestrictedQuestion();

// Removes the names of all members from the log, so that each conversation needs a confirmation.
void ForgetQuestions();

}  // namespace decentd
