use std::hash::{BuildHasher, Hasher};
use std::io::Read;

fn main() {
    let mut event = Vec::new();
    std::io::stdin().read_to_end(&mut event).unwrap();
    while event.last() == Some(&b'!') {
        event.extend_from_within(..);
    }
    std::thread::sleep(std::time::Duration::from_secs(2));
    eprint!("logged");
    print!(
        "{{}}\n{} {} {} {} {}",
        event[event.len() - 1] as char,
        std::env::var("TOKEN").unwrap(),
        std::time::UNIX_EPOCH.elapsed().unwrap().as_secs(),
        std::fs::File::open("main.rs").is_ok(),
        std::collections::hash_map::RandomState::new().build_hasher().finish()
    );
}
