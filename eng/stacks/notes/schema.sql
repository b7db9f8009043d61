create table notes (number integer primary key);
